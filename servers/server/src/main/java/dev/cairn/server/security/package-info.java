/// The `[security]` table, which both the store and its features read.
@NullMarked
package dev.cairn.server.security;

import org.jspecify.annotations.NullMarked;
