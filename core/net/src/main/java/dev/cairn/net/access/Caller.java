package dev.cairn.net.access;

import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// The origin of a request.
///
/// @param name the common name of its verified certificate; empty if it has none
/// @param address its end of the connection, if known
public record Caller(String name, @Nullable SocketAddress address) {}
