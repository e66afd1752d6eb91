<#
.SYNOPSIS
Enrols the AD FS farm with Quorate and registers the adapter, or changes its settings.

.DESCRIPTION
Run this script on the primary AD FS server. It tests the settings before it saves them, and then restarts AD FS on this
server. Settings that you leave out keep their values.

.EXAMPLE
.\Set-QuorateAdfs.ps1 -Server https://mfa-1.example.org, https://mfa-2.example.org -CaFile ca.pem -Token (Read-Host)
#>
#Requires -Version 5.1
#Requires -RunAsAdministrator
[CmdletBinding()]
param(
    # The URLs of the Quorate nodes.
    [ValidateNotNullOrEmpty()] [string[]] $Server,
    # A machine token. Required the first time, and to replace the farm's credential.
    [ValidateNotNullOrEmpty()] [string] $Token,
    # A PEM file with the root CAs of the nodes' HTTPS certificates, or '' for the CAs that Windows trusts.
    [string] $CaFile,
    # The IP addresses of the proxies whose X-Forwarded-For header is trusted, or @() for none.
    [ValidateNotNull()] [string[]] $TrustedProxy,
    # The IP addresses of the Web Application Proxy servers, or @() for none.
    [ValidateNotNull()] [string[]] $WebApplicationProxy
)

. "$PSScriptRoot\Definitions.ps1"

if (-not (Test-Primary)) { throw 'Run this script on the primary AD FS server.' }
if (-not (Test-Path $InstalledDll)) { throw 'Run Install-QuorateAdfs.ps1 on every AD FS server first.' }
$isRegistered = Test-Registered
if (-not $isRegistered -and -not ($Server -and $Token)) { throw 'The first run needs -Server and -Token.' }
$null = [Reflection.Assembly]::LoadFrom($InstalledDll)

# AD FS takes settings only from a file. They include the credential, so only Administrators and SYSTEM get access.
$folder = (New-Item -ItemType Directory (Join-Path ([IO.Path]::GetTempPath()) (New-Guid))).FullName
try {
    $null = icacls $folder /inheritance:r /grant:r '*S-1-5-32-544:(OI)(CI)F' '*S-1-5-18:(OI)(CI)F'
    if ($LASTEXITCODE) { throw "Cannot restrict access to $folder." }
    $file = Join-Path $folder 'settings.json'

    $settings = [Quorate.Adfs.Settings]::new()
    if ($isRegistered) {
        Export-AdfsAuthenticationProviderConfigurationData -Name $ProviderName -FilePath $file
        $settings = [Quorate.Adfs.Settings]::Load($file)
    }
    if ($Server) { $settings.Servers = $Server }
    if ($PSBoundParameters.ContainsKey('TrustedProxy')) { $settings.TrustedProxies = $TrustedProxy }
    if ($PSBoundParameters.ContainsKey('WebApplicationProxy')) {
        $settings.WebApplicationProxies = $WebApplicationProxy
    }
    if ($CaFile) {
        $settings.CaCertificates = Get-Content -Raw -LiteralPath $CaFile
        if (-not $settings.CaCertificates) { throw "$CaFile is empty." }
    } elseif ($PSBoundParameters.ContainsKey('CaFile')) {
        $settings.CaCertificates = ''
    }
    try {
        if ($Token) { $settings.Enrol($Token, (Get-AdfsProperties).HostName) } else { $settings.Verify() }
    } finally {
        if ($settings.Warning) { Write-Warning $settings.Warning }
    }
    $settings.Save($file)
    if ($settings.ProxyWarning) { Write-Warning $settings.ProxyWarning }

    if ($isRegistered) {
        Import-AdfsAuthenticationProviderConfigurationData -Name $ProviderName -FilePath $file
    } else {
        Register-AdfsAuthenticationProvider -Name $ProviderName -TypeName $TypeName -ConfigurationFilePath $file
    }
} finally {
    [IO.Directory]::Delete($folder, $true)
}

Set-AdfsGlobalAuthenticationPolicy -AdditionalAuthenticationProvider (@(Get-OtherProvider) + $ProviderName)
Restart-Service adfssrv -Force
'Saved the settings and restarted AD FS. Restart AD FS on each other server after it has synchronised.'
