/// The HTTP/JSON API: a server without state, on the public client. Start at
/// [dev.cairn.http.HttpApiServer]. It only authenticates its callers; the stores check their
/// rights.
@NullMarked
package dev.cairn.http;

import org.jspecify.annotations.NullMarked;
