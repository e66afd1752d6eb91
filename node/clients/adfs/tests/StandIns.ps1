# Stand-ins for the commands of Windows and AD FS that the scripts use. The current folder stands for the server's disk.

$env:windir = $PWD.Path
$env:TMPDIR = (New-Item -ItemType Directory temp).FullName
$null = New-PSDrive HKLM FileSystem (New-Item -ItemType Directory registry).FullName
$Farm = @{ Role = 'PrimaryComputer'; Enabled = @('Certificate'); Registered = @{}; Restarts = 0; CacheWorks = $true }

function Get-AdfsSyncProperties { @{ Role = $Farm.Role } }
function Get-AdfsProperties { @{ HostName = 'sts.example.org' } }
function Get-AdfsAuthenticationProvider { $Farm.Registered.Values }
function Get-AdfsGlobalAuthenticationPolicy { @{ AdditionalAuthenticationProvider = $Farm.Enabled } }

function Set-AdfsGlobalAuthenticationPolicy([string[]] $AdditionalAuthenticationProvider) {
    $Farm.Enabled = $AdditionalAuthenticationProvider
}

function Register-AdfsAuthenticationProvider($Name, $TypeName, $ConfigurationFilePath) {
    $Farm.Registered.Add($Name, @{ Name = $Name; TypeName = $TypeName; Settings = Get-Content $ConfigurationFilePath })
}

function Unregister-AdfsAuthenticationProvider($Name, [switch] $Confirm) {
    if ($Name -in $Farm.Enabled) { throw 'The provider is in use.' }
    $Farm.Registered.Remove($Name)
}

function Export-AdfsAuthenticationProviderConfigurationData($Name, $FilePath) {
    Set-Content $FilePath $Farm.Registered[$Name].Settings
}

function Import-AdfsAuthenticationProviderConfigurationData($Name, $FilePath) {
    $Farm.Registered[$Name].Settings = Get-Content $FilePath
}

function New-EventLog($LogName, $Source) {
    $null = New-Item -ItemType Directory "HKLM:/SYSTEM/CurrentControlSet/Services/EventLog/$LogName/$Source"
}

function Remove-EventLog($Source) { Remove-Item "HKLM:/SYSTEM/CurrentControlSet/Services/EventLog/*/$Source" }
function Restart-Service { $Farm.Restarts++ }
function icacls { $global:LASTEXITCODE = 0 }
function Add-Type { }
function New-Object { [AssemblyCache]::new() }

class AssemblyCache {
    [void] GacInstall($dll) {
        if (-not (Get-Variable Farm -ValueOnly).CacheWorks) { return }
        Copy-Item $dll (New-Item -ItemType Directory -Force $this.Folder($dll))
    }

    [void] GacRemove($dll) { Remove-Item -Recurse $this.Folder($dll) -ErrorAction Ignore }

    [string] Folder($dll) {
        $name = [Reflection.AssemblyName]::GetAssemblyName($dll)
        $token = [Convert]::ToHexString($name.GetPublicKeyToken()).ToLower()
        return "$env:windir/Microsoft.NET/assembly/GAC_MSIL/$($name.Name)/v4.0_$($name.Version)__$token"
    }
}
