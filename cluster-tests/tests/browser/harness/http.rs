//! Requests with Chromium's cookies: for statuses, headers and downloads, which a browser hides.
//!
//! Redirects are not followed, and cookies that a response sets are not kept.

use std::{fs, path::Path};

use anyhow::Result;
use cluster_tests::http::{Client, Pairs, Request, Response, encode};
use serde_json::json;

use super::{Browser, browser::origin, webdriver::string};

impl Browser {
    pub fn get(&self, place: &str) -> Result<Response> {
        self.http(Request::get(place))
    }

    pub fn download(&self, place: &str, to: &Path) -> Result<()> {
        let (client, request) = self.prepare(Request::get(place))?;
        Ok(fs::write(to, client.download(&request)?)?)
    }

    /// Sends a form, as a page of the same origin would.
    pub fn post(&self, place: &str, fields: Pairs<'_>) -> Result<Response> {
        let request = Request::post(place).header("origin", &origin(&self.url_of(place)));
        self.http(request.header("sec-fetch-site", "same-origin").form(&encode(fields)))
    }

    /// Sends a request whose target is a path or a URL. The body has no `<wbr>`, like [`Browser::html`].
    pub fn http(&self, request: Request) -> Result<Response> {
        let (client, request) = self.prepare(request)?;
        let mut response = client.send(&request)?;
        response.body = response.body.replace("<wbr>", "");
        Ok(response)
    }

    fn prepare(&self, mut request: Request) -> Result<(Client, Request)> {
        let url = self.url_of(&request.target);
        let jar = self.devtools("Network.getCookies", json!({"urls": [url]}))?;
        let mut cookies = Vec::new();
        for cookie in jar["cookies"].as_array().into_iter().flatten() {
            cookies.push(format!("{}={}", string(&cookie["name"])?, string(&cookie["value"])?));
        }
        if !cookies.is_empty() {
            request = request.header("cookie", &cookies.join("; "));
        }
        let (client, target) = Client::for_url(&url)?;
        // Without `accept`, Apache's modules take the request for a script's and do not redirect it.
        Ok((client, Request { target, ..request }.header("accept", "*/*")))
    }
}
