//! Runs raft-rs behind the line protocol of raft-sim. One process holds all servers of a cluster.
mod logging;
mod members;
mod server;
mod store;
mod wire;
mod workarounds;

use std::collections::HashMap;
use std::io::{self, Write};
use std::panic::{self, AssertUnwindSafe};
use std::sync::Mutex;

use serde_json::{Value, json};
use server::Server;

/// Where the last panic happened. Only the panic hook learns that.
static PANIC_PLACE: Mutex<String> = Mutex::new(String::new());

fn main() -> io::Result<()> {
    panic::set_hook(Box::new(|info| {
        *PANIC_PLACE.lock().unwrap() = info.location().map_or(String::new(), |at| {
            // The folder of Cargo's registry differs between machines.
            let start = at.file().rfind("raft-0.").unwrap_or(0);
            format!("{}:{}", &at.file()[start..], at.line())
        });
    }));
    let mut servers = HashMap::new();
    let mut out = io::stdout().lock();
    for line in io::stdin().lines() {
        let input: Value = serde_json::from_str(&line?)?;
        let reply = panic::catch_unwind(AssertUnwindSafe(|| answer(&mut servers, &input)))
            .unwrap_or_else(|error| {
                let text = error.downcast_ref::<String>().map(String::as_str);
                let reason = text.or(error.downcast_ref::<&str>().copied());
                json!({ "panic": { "reason": reason, "at": *PANIC_PLACE.lock().unwrap() } })
            });
        out.write_all(format!("{reply}\n").as_bytes())?;
    }
    Ok(())
}

fn answer(servers: &mut HashMap<u64, Server>, input: &Value) -> Value {
    let (id, body) = (wire::id(&input["dest"]), &input["body"]);
    let random = wire::number(&input["random"]);
    if body["type"] == "init" {
        servers.insert(id, Server::start(id, body, random));
    }
    let server = servers.get_mut(&id).expect("an input before init");
    server.handle(body, random);
    server.reply()
}
