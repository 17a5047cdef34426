/// The routes. Each reads all its fields before it calls the cluster. A new one also belongs in
/// `openapi.json`.
@NullMarked
package dev.cairn.http.route;

import org.jspecify.annotations.NullMarked;
