<#
.SYNOPSIS
Removes the Quorate adapter from this AD FS server, and restarts AD FS.

.DESCRIPTION
Run this script on the primary server first, where it also deletes the farm's settings. Then run it on each other server
after that server has synchronised. Applications that require MFA need another provider from then on.
#>
#Requires -Version 5.1
#Requires -RunAsAdministrator
[CmdletBinding(SupportsShouldProcess, ConfirmImpact = 'High')]
param()

. "$PSScriptRoot\Definitions.ps1"

if (-not $PSCmdlet.ShouldProcess('AD FS', 'Remove the Quorate adapter and restart the service')) { return }

if ((Test-Primary) -and (Test-Registered)) {
    Set-AdfsGlobalAuthenticationPolicy -AdditionalAuthenticationProvider @(Get-OtherProvider)
    Unregister-AdfsAuthenticationProvider -Name $ProviderName -Confirm:$false
}
Restart-Service adfssrv -Force

(Get-AssemblyCache).GacRemove((Join-Path $PSScriptRoot 'Quorate.Adfs.dll'))
if (Test-Path $InstalledDll) {
    throw 'Windows did not remove the adapter from the global assembly cache. Try again in a new PowerShell window.'
}
if (Test-Path $EventSourceKey) {
    Remove-EventLog -Source $EventSource
}
'Removed the adapter. When it is gone from all AD FS servers, run "quorate machine revoke" for the farm.'
