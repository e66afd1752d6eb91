# shellcheck shell=bash
# A private wine installation for tests. Source it from the top of the repository.

# start_wine DIRECTORY: creates the installation in this absolute path, and makes later wine commands use it.
start_wine() {
    export WINEPREFIX=$1 WINEDEBUG=-all WINEARCH=win64
    # The desktop process would inherit the output pipe of the first program that needs it, and never close it.
    export WINEDLLOVERRIDES="mscoree=;mshtml=;winemenubuilder.exe=;explorer.exe="
    unset DISPLAY WAYLAND_DISPLAY
    mkdir -p "$WINEPREFIX"
    wine wineboot --init >"$WINEPREFIX/boot.log" 2>&1 || return
    local library=$WINEPREFIX/drive_c/windows/system32/bcryptprimitives.dll
    [ -e "$library" ] || x86_64-w64-mingw32-gcc -shared -s -O2 -o "$library" ops/dev/wine-prng.c -ladvapi32
    stop_wine
    # Wine shuts its services down when the last program ends, so an idle one stays. Its first line says that it runs.
    coproc IDLE { wine cmd 2>>"$WINEPREFIX/boot.log"; }
    read -r -t 60 -u "${IDLE[0]}"
}

# Ends the processes of that installation, and no others.
stop_wine() {
    wineserver --kill || true
    wineserver --wait
}
