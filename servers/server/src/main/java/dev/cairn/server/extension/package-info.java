/// How features plug into a store. Start with [dev.cairn.server.extension.StoreExtension]. The
/// features are in the packages under `server.feature`.
@NullMarked
package dev.cairn.server.extension;

import org.jspecify.annotations.NullMarked;
