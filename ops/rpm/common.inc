# What both RPMs share. ops/package defines package_version, and staged, the tree of the Debian package.

# The files are packed as they are: not stripped, and not compressed again.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _rpmfilename %%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm
# SHA-256, because a system in FIPS mode refuses MD5.
%global _binary_filedigest_algorithm 8
# The same programs make the same packages.
%global _buildhost quorate
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1

# A script is not told which version it replaces, and rpm forgets a removed package, although its data stays.
%define version_file /var/lib/misc/%{name}.version

# dnf installs an older package without a warning, and that version may not read what is stored.
%define refuse_downgrade %{expand:
newest=$({ cat %%{version_file} 2> /dev/null; echo %%{version}; } | sort -V | tail -n 1)
if [ "$newest" != %%{version} ] && [ "${QUORATE_DOWNGRADE:-}" != yes ]; then
    echo "Nothing was changed: %%{name} %%{version} is older than this machine's $newest;" >&2
    echo "to go back on purpose, set QUORATE_DOWNGRADE=yes." >&2
    exit 1
fi}

Version: %{package_version}
Release: 1
License: Apache-2.0 OR MIT
Requires(pre): coreutils
