//! A user agent with cookies, redirects and forms.
//!
//! It connects only to its nodes. Where a browser would leave for another site, the test gets the response instead.
//! Caveat: it ignores the attributes of cookies, and deletes a cookie when it is set to an empty value.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr};

use anyhow::Result;

use super::{Client, Pairs, Request, Response, Server, changed, encode, page::QUESTION};
use crate::{Node, limits};

pub struct Browser {
    client: Client,
    /// Used in turn, as behind a load balancer.
    pub nodes: Vec<SocketAddr>,
    /// The loopback address that it connects from.
    pub source: Ipv4Addr,
    pub cookies: BTreeMap<String, String>,
    /// Whether it says that its requests are navigations, as real browsers do.
    pub navigates: bool,
    /// The path of its last request.
    pub address: String,
}

impl Browser {
    pub fn new(node: &Node, host: &str) -> Self {
        Self::with_nodes(Client::of(node).with_host(host), vec![node.https])
    }

    /// Reaches each of these nodes with the settings of `client`.
    pub fn with_nodes(client: Client, nodes: Vec<SocketAddr>) -> Self {
        Self {
            source: client.source,
            client: client.with_timeout(limits::PAGE),
            nodes,
            cookies: BTreeMap::new(),
            navigates: false,
            address: String::new(),
        }
    }

    pub fn get(&mut self, path: &str) -> Result<Response> {
        self.visit("GET", path, "")
    }

    /// Posts a form of another site, which a browser sends without its cookies.
    pub fn post(&mut self, path: &str, form: Pairs<'_>) -> Result<Response> {
        self.follow(self.send("POST", path, &[("origin", "https://other.test")], &encode(form))?)
    }

    /// Submits the page's first form that contains `mark`, with its hidden fields.
    pub fn submit(&mut self, page: &Response, mark: &str, fields: Pairs<'_>) -> Result<Response> {
        let (action, hidden) = page.form(mark)?;
        let hidden = Vec::from_iter(hidden.iter().map(|(name, value)| (&**name, &**value)));
        self.visit("POST", &action, &encode(&changed(&hidden, fields)))
    }

    /// Answers one question of the sign-in form.
    pub fn enter(&mut self, page: &Response, user: &str, typed: &str) -> Result<Response> {
        self.submit(page, QUESTION, &[("user", user), ("typed", typed)])
    }

    /// Sends a request as a page of the same origin would, and follows redirects within the site.
    pub fn visit(&mut self, method: &str, path: &str, form: &str) -> Result<Response> {
        let cookies = Vec::from_iter(self.cookies.iter().map(|(name, value)| format!("{name}={value}"))).join("; ");
        let mut headers = vec![("cookie", &*cookies), ("sec-fetch-site", "same-origin")];
        headers.extend(self.navigates.then_some(("sec-fetch-mode", "navigate")));
        self.address = path.to_owned();
        self.follow(self.send(method, path, &headers, form)?)
    }

    fn follow(&mut self, response: Response) -> Result<Response> {
        self.nodes.rotate_left(1);
        let set = response
            .headers()
            .filter(|(name, _)| name.eq_ignore_ascii_case("set-cookie"));
        for (name, value) in set.filter_map(|(_, cookie)| cookie.split(';').next()?.split_once('=')) {
            self.cookies.insert(name.to_owned(), value.to_owned());
        }
        self.cookies.retain(|_, value| !value.is_empty());
        match response.location().filter(|to| to.starts_with('/')) {
            Some(path) => self.get(path),
            None => Ok(response),
        }
    }

    /// Sends one request without cookies. The body is a form or a JSON object.
    pub fn send(&self, method: &str, path: &str, headers: Pairs<'_>, body: &str) -> Result<Response> {
        let request = Request::new(method, path).headers(headers);
        let mut client = self.client.clone().with_source(self.source);
        client.server = Server::Tcp(self.nodes[0]);
        client.send(&match body.starts_with('{') {
            true => request.content("application/json", body),
            false => request.form(body),
        })
    }
}
