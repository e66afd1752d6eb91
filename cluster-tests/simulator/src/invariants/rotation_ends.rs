//! A rotation that has begun ends by itself: nothing is left under a former key, every node has cleaned its files, and
//! the same key is in the key file of every full node, and of no witness.

use quorate_seal::KeyId;

use crate::host::Host;
use crate::world::World;

pub fn check(world: &World) -> Result<(), String> {
    for (host, view, _) in world.applied() {
        let Some(keys) = view.state.keys() else { continue };
        if keys.is_rotating() || !keys.clean.iter().any(|node| node.0 == host.id) {
            return Err(format!("the rotation has not ended on node {}: {keys:?}", host.id));
        }
        if let Some((place, _)) = view.state.not_sealed_by(keys.current).next() {
            return Err(format!("a retired key opens {place:?}"));
        }
        let stored = |host: &Host| host.keys.read().only(KeyId(keys.current)).map(|key| key.to_text());
        let is_right = match stored(host) {
            None => host.is_witness(),
            key => !host.is_witness() && key == stored(&world.hosts[0]),
        };
        if !is_right {
            return Err(format!(
                "the key file of node {} is wrong about key {}",
                host.id, keys.current
            ));
        }
    }
    Ok(())
}
