# Names and functions for the other scripts in this folder.

Set-StrictMode -Version 3
$ErrorActionPreference = 'Stop'

$ProviderName = 'Quorate'
$EventSource = 'Quorate AD FS'
$EventSourceKey = "HKLM:\SYSTEM\CurrentControlSet\Services\EventLog\Application\$EventSource"
$KeyToken = '7c6224584fe09736'
$TypeName = "Quorate.Adfs.Adapter, Quorate.Adfs, Version=1.0.0.0, Culture=neutral, PublicKeyToken=$KeyToken"
$InstalledDll = Join-Path $env:windir `
    "Microsoft.NET\assembly\GAC_MSIL\Quorate.Adfs\v4.0_1.0.0.0__$KeyToken\Quorate.Adfs.dll"

# In a farm with SQL Server, every server can change the configuration.
function Test-Primary {
    (Get-AdfsSyncProperties).Role -ne 'SecondaryComputer'
}

function Test-Registered {
    [bool](Get-AdfsAuthenticationProvider | Where-Object Name -eq $ProviderName)
}

function Get-OtherProvider {
    (Get-AdfsGlobalAuthenticationPolicy).AdditionalAuthenticationProvider |
        Where-Object { $_ -and $_ -ne $ProviderName }
}

# Windows Server has no gacutil. The methods of this object report no errors, so check their results.
function Get-AssemblyCache {
    Add-Type -AssemblyName System.EnterpriseServices
    New-Object System.EnterpriseServices.Internal.Publish
}
