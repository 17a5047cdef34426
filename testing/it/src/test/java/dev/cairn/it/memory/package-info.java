/// Sends every RPC, HTTP route and command its most expensive request, and checks that each server
/// stays within its memory. Start at [dev.cairn.it.memory.LargestRequestsIT].
@NullMarked
package dev.cairn.it.memory;

import org.jspecify.annotations.NullMarked;
