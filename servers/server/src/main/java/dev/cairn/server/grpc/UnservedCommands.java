package dev.cairn.server.grpc;

import dev.cairn.mvcc.command.KeyErrors;
import kvproto.kvrpcpb.GCResponse;
import kvproto.kvrpcpb.ImportResponse;
import kvproto.tikvpb.BatchCommandsRequest.Request.CmdCase;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import org.jspecify.annotations.Nullable;

/// Responds to the commands of BatchCommands that Cairn does not serve. Each gets the error field
/// of its own response type: clients retry a Region error, and a gRPC status ends the stream.
final class UnservedCommands {
  private UnservedCommands() {}

  /// A command that this version does not know has no response type, and gets null.
  static @Nullable Response response(CmdCase command) {
    var response = Response.newBuilder();
    switch (command) {
      case IMPORT -> response.setImport(ImportResponse.newBuilder().setError(message("KvImport")));
      case GC -> response.setGC(GCResponse.newBuilder().setError(KeyErrors.abort(message("KvGC"))));
      default -> {
        return null;
      }
    }
    return response.build();
  }

  private static String message(String command) {
    return "Cairn does not support the command " + command;
  }
}
