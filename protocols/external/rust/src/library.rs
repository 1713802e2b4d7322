//! The program as a library, which Ordeal's workers load for fuzzing and minimization.

use std::cell::Cell;

use serde_json::{json, Value};

/// Takes a reply, and returns the next event. The second argument is the size of each in turn.
pub type Exchange = unsafe extern "C" fn(*const u8, *mut usize) -> *const u8;

thread_local! {
    static EXCHANGE: Cell<Option<Exchange>> = Cell::default();
}

/// Defines the entry point of a `cdylib` that has the same source as the executable. The argument
/// is the function that calls [`serve`](crate::serve), usually `main`.
#[macro_export]
macro_rules! library {
    ($main:path) => {
        #[no_mangle]
        #[allow(clippy::main_recursion)] // A library has no other entry point.
        unsafe extern "C" fn ordeal_main(exchange: $crate::library::Exchange) {
            unsafe { $crate::library::connect(exchange) };
            let _ = $main();
        }
    };
}

/// Makes [`crate::serve`] use the worker's function instead of the pipes.
///
/// # Safety
///
/// The result of `exchange` must be valid for the size that it stores, until its next call.
pub unsafe fn connect(exchange: Exchange) {
    EXCHANGE.with(|it| it.set(Some(exchange)));
}

/// Returns the worker's function if the program runs as a library.
pub(crate) fn exchange() -> Option<Exchange> {
    EXCHANGE.with(Cell::get)
}

/// Returns the reply to the event `frames`. It names the file that Cargo would build.
pub(crate) fn offer() -> Value {
    let executable = std::env::current_exe().unwrap_or_default();
    let name = executable.file_name().unwrap_or_default().to_string_lossy();
    let library = executable.with_file_name(format!("lib{}.so", name.replace('-', "_")));
    json!({"pid": std::process::id(), "library": library.to_string_lossy()})
}
