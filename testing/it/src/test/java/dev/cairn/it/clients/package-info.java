/// Cairn's client and TiKV's Go, Java and Python clients on one cluster. Start at
/// [dev.cairn.it.clients.ClientMatrix].
@NullMarked
package dev.cairn.it.clients;

import org.jspecify.annotations.NullMarked;
