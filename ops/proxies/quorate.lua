-- Forward authentication for HAProxy: /etc/haproxy/quorate.lua. See docs/guide/connect/proxies.
--
--   http-request lua.quorate ADDRESS CLIENT HOST
--
-- Sets txn.quorate_admitted and the user's headers, or answers the visitor as Quorate says.

local FROM_VISITOR = { "cookie", "accept-language", "sec-fetch-mode" }
local TO_APPLICATION = { "remote-user", "remote-name", "remote-groups", "remote-email" }
local TO_VISITOR = { "location", "set-cookie", "cache-control", "content-type", "referrer-policy" }

-- Calls `add` with each value of these headers.
local function copy(headers, names, add)
    for _, name in ipairs(names) do
        for _, value in pairs(headers[name] or {}) do
            add(name, value)
        end
    end
end

core.register_action("quorate", { "http-req" }, function(txn, address, client, host)
    local headers = { ["x-forwarded-host"] = { host }, ["x-forwarded-uri"] = { txn.sf:pathq() } }
    copy(txn.http:req_get_headers(), FROM_VISITOR, function(name, value)
        headers[name] = headers[name] or {}
        table.insert(headers[name], value)
    end)
    local url = "http://" .. address .. "/login/" .. client .. "/forward"
    local answer = core.httpclient():get({ url = url, headers = headers, timeout = 30000 })

    if answer.status == 200 and answer.headers["remote-user"] then
        copy(answer.headers, TO_APPLICATION, function(name, value) txn.http:req_set_header(name, value) end)
        txn:set_var("txn.quorate_admitted", true)
    elseif answer.status >= 300 then
        local reply = txn:reply({ status = answer.status, body = answer.body })
        copy(answer.headers, TO_VISITOR, function(name, value) reply:add_header(name, value) end)
        txn:done(reply)
    end
end, 3)
