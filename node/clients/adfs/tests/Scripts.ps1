# Installs, configures and removes the adapter, with a real cluster and stand-ins for Windows. Leaves what was
# registered in registered.json. The three servers with bad certificates claim the CA in other-ca.pem as their issuer.
param($Package, $Servers, $Token, $CaFile, $Expired, $Misnamed, $Forged)

$ErrorActionPreference = 'Stop'
. "$PSScriptRoot/StandIns.ps1"
$install, $set, $uninstall = 'Install', 'Set', 'Uninstall' | ForEach-Object { "$Package/$_-QuorateAdfs.ps1" }
$first = @{ Server = $Servers -split ','; Token = $Token; CaFile = $CaFile }

function Assert([scriptblock] $Condition) {
    if (-not (& $Condition)) { throw "Not true: $Condition" }
}

function Assert-Refused($Words, [scriptblock] $Command) {
    $before = ConvertTo-Json $Farm -Depth 5
    $message = try { $null = & $Command; 'no error' } catch { "$_" }
    if ($message -notmatch $Words) { throw "Expected '$Words' from $Command, but got: $message" }
    Assert { (ConvertTo-Json $Farm -Depth 5) -eq $before }
}

Assert-Refused 'Run Install' { & $set @first }
$Farm.CacheWorks = $false
Assert-Refused 'did not add' { & $install }
$Farm.CacheWorks = $true
& $install
Assert { $Farm.Restarts -eq 0 }
& $install
Assert { $Farm.Restarts -eq 1 }

# The token can be used once, so none of these mistakes may use it up.
Assert-Refused 'needs -Server' { & $set -Token $Token }
Assert-Refused 'not of the form' { & $set @first -Server $first.Server[0].Replace('https', 'http') }
Assert-Refused 'not an IP address' { & $set @first -TrustedProxy wap }
Assert-Refused 'not an IP address' { & $set @first -WebApplicationProxy wap }
Assert-Refused 'no certificate' { & $set @first -CaFile $set }
Assert-Refused 'not trusted' { & $set @first -CaFile '' }
Assert-Refused 'not trusted' { & $set @first -CaFile other-ca.pem }
Assert-Refused 'NotTimeValid' { & $set @first -CaFile other-ca.pem -Server $Expired }
Assert-Refused 'NameMismatch' { & $set @first -CaFile other-ca.pem -Server $Misnamed }
Assert-Refused 'not trusted' { & $set @first -CaFile other-ca.pem -Server $Forged }
Assert-Refused 'token is not valid' { & $set @first -Token wrong }
& $set @first -TrustedProxy 127.0.0.1
Assert-Refused 'token is not valid' { & $set @first }

# Mono, which uses these settings next, does not match IP addresses in certificates.
& $set -Server ($first.Server -replace '127.0.0.1', 'localhost')
& $set -TrustedProxy @()
Assert { $Farm.Registered.Quorate.Settings.Contains('"trusted_proxies":[]') }
Assert { "$(& $set -TrustedProxy 127.0.0.2, 192.0.2.20 3>&1)" -match 'hide their address' }
Assert { "$(& $set -WebApplicationProxy @() 3>&1)" -notmatch 'hide their address' }
& $set -WebApplicationProxy 127.0.0.4
Get-Content other-ca.pem, $CaFile | Set-Content both.pem
& $set -CaFile both.pem
Assert-Refused 'not trusted' { & $set -CaFile other-ca.pem }
Assert { "$($Farm.Enabled)" -eq 'Certificate Quorate' }
Assert { -not (Get-ChildItem temp) }
ConvertTo-Json $Farm.Registered.Quorate | Set-Content registered.json

$Farm.Role = 'SecondaryComputer'
Assert-Refused 'primary' { & $set }
& $uninstall -Confirm:$false
Assert { $Farm.Registered.Count -eq 1 }
$Farm.Role = 'PrimaryComputer'
& $install
& $uninstall -Confirm:$false
Assert { $Farm.Registered.Count -eq 0 -and "$($Farm.Enabled)" -eq 'Certificate' }
Assert { -not (Get-ChildItem -Recurse -File Microsoft.NET) }
Assert { -not (Get-ChildItem -Recurse registry -Filter Quorate*) }
