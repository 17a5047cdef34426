/// [RpcTable] joins the rows of the handler packages, for the transport and the access checks. It
/// uses no gRPC types.
@NullMarked
package dev.cairn.server.rpc;

import org.jspecify.annotations.NullMarked;
