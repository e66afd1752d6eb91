"""What an appliance has besides the package: its configuration, upgrades and security updates."""
