//! A device built on the efema crate, for the Go tests in the parent folder.
//!
//! Usage: rust-device URL ACCESS_KEY STREAM STATE PASSPHRASE COMMAND [ARGUMENT]
//!
//! - `push N` pushes the lines of its input, N per call.
//! - `pull` prints the position, own flag and item of each new entry.
//! - `passphrase NEW` changes the passphrase.
//!
//! The last line of the output is the time spent in the library after opening, in nanoseconds.

use std::io::{BufWriter, Write, read_to_string, stdin, stdout};
use std::time::Instant;

use efema::{Client, Epoch, Relay, Secret, State};

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let args: Vec<String> = std::env::args().collect();
    let [_, url, key, stream, path, passphrase, command, rest @ ..] = &args[..] else {
        return Err("missing arguments".into());
    };
    let input = read_to_string(stdin())?;
    let items: Vec<&str> = input.lines().collect();
    let relay = Relay::new(url, key.parse()?)?;
    let state = State::open(path)?;
    let secret = Secret::Passphrase(passphrase.as_bytes());
    let client = Client::open(relay, &state, stream.parse()?, Epoch(1), secret).await?;

    let mut received = Vec::new();
    let start = Instant::now();
    match (command.as_str(), rest) {
        ("push", [size]) => {
            for group in items.chunks(size.parse()?) {
                client.push(group).await?;
            }
        }
        ("pull", []) => loop {
            let mut page = client.pull().await?;
            client.ack(&page).await?;
            received.append(&mut page.entries);
            if !page.more() {
                break;
            }
        },
        ("passphrase", [new]) => client.change_passphrase(new.as_bytes()).await?,
        _ => return Err("unknown command".into()),
    }
    let elapsed = start.elapsed();

    let mut out = BufWriter::new(stdout());
    for entry in received {
        let item = String::from_utf8(entry.data)?;
        writeln!(out, "{} {} {item}", entry.seq, entry.own)?;
    }
    write!(out, "{}", elapsed.as_nanos())?;
    Ok(out.flush()?)
}
