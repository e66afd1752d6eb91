//! Asks the endpoint mapper for the port of Netlogon (C706 appendices L and O).

use tokio::net::TcpStream;

use crate::Error;
use crate::ndr::{Reader, Writer};
use crate::pdu::Syntax;
use crate::rpc::Connection;

/// The TCP port of the endpoint mapper.
pub const MAPPER_PORT: u16 = 135;

const EPT_MAP: u16 = 3;
const CONTEXT_HANDLE_BYTES: usize = 20;

/// The protocols in a tower, which is the description of an endpoint.
const UUID: u8 = 0x0d;
const CONNECTION_ORIENTED: u8 = 0x0b;
const TCP: u8 = 0x07;
const IP: u8 = 0x09;

/// Asks the endpoint mapper for the TCP port of Netlogon on the same host. The address in its reply is ignored.
///
/// # Errors
/// [`Error`].
pub async fn find_port(mapper: TcpStream) -> Result<u16, Error> {
    let mut connection = Connection::bind(mapper, Syntax::MAPPER, None).await?;
    let mut arguments = Writer::default();
    // Full pointers are numbered from 1. The first leads to the nil object.
    arguments.u32(1).bytes(&[0; 16]).u32(2);
    write_tower(&mut arguments, MAPPER_PORT);
    let max_towers = 1;
    arguments.align(4).bytes(&[0; CONTEXT_HANDLE_BYTES]).u32(max_towers);
    read_port(&connection.call(EPT_MAP, &arguments.finish()).await?)
}

pub(crate) fn write_tower(message: &mut Writer, port: u16) {
    let syntax = |syntax: Syntax| [vec![UUID], syntax.bytes()].concat();
    let floors: [[&[u8]; 2]; 5] = [
        [&syntax(Syntax::NETLOGON), &[0; 2]],
        [&syntax(Syntax::NDR), &[0; 2]],
        [&[CONNECTION_ORIENTED], &[0; 2]],
        [&[TCP], &port.to_be_bytes()],
        [&[IP], &[0; 4]],
    ];
    let mut tower = (floors.len() as u16).to_le_bytes().to_vec();
    for side in floors.as_flattened() {
        tower.extend((side.len() as u16).to_le_bytes());
        tower.extend(*side);
    }
    message.u32(tower.len() as u32).u32(tower.len() as u32).bytes(&tower);
}

pub(crate) fn read_port(results: &[u8]) -> Result<u16, Error> {
    let mut reader = Reader::new(results);
    reader.take(CONTEXT_HANDLE_BYTES)?;
    let (_count, _capacity, _offset) = (reader.u32()?, reader.u32()?, reader.u32()?);
    let pointers = reader.elements(4)?;
    if pointers.is_empty() {
        return Err(Error::NotOffered);
    }
    let _capacity = reader.u32()?;
    let mut tower = Reader::new(reader.elements(1)?);
    for _ in 0..tower.u16()? {
        if let ([TCP], &[high, low]) = (side(&mut tower)?, side(&mut tower)?) {
            return Ok(u16::from_be_bytes([high, low]));
        }
    }
    Err(Error::NotOffered)
}

/// One half of a floor. Numbers in a tower are not aligned.
fn side<'a>(tower: &mut Reader<'a>) -> Result<&'a [u8], Error> {
    let length = u16::from_le_bytes(tower.bytes()?);
    tower.take(length.into())
}
