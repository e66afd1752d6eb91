//! The entry point. The program itself is a library, because cargo can compile a library while its dependencies are
//! still being optimised, but a binary only after them.

/// Much is allocated on one thread and freed on another. The system allocator would keep that memory in its arenas;
/// mimalloc returns it.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> std::process::ExitCode {
    quorate::main()
}
