<#
.SYNOPSIS
Installs or upgrades the Quorate adapter on this AD FS server.

.DESCRIPTION
Run this script on every AD FS server of the farm, before Set-QuorateAdfs.ps1. An upgrade restarts AD FS on this server.
#>
#Requires -Version 5.1
#Requires -RunAsAdministrator
[CmdletBinding()]
param()

. "$PSScriptRoot\Definitions.ps1"

$dll = Join-Path $PSScriptRoot 'Quorate.Adfs.dll'
$hash = (Get-FileHash -LiteralPath $dll).Hash
$isUpgrade = Test-Path $InstalledDll

(Get-AssemblyCache).GacInstall($dll)
if (-not (Test-Path $InstalledDll) -or (Get-FileHash $InstalledDll).Hash -ne $hash) {
    throw 'Windows did not add the adapter to the global assembly cache. See the Application event log.'
}
if (-not (Test-Path $EventSourceKey)) {
    New-EventLog -LogName Application -Source $EventSource
}

if ($isUpgrade) {
    Restart-Service adfssrv -Force
    'Upgraded the adapter and restarted AD FS.'
} else {
    'Installed the adapter. When all AD FS servers have it, run Set-QuorateAdfs.ps1 on the primary server.'
}
