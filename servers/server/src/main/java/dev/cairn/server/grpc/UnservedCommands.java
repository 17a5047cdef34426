package dev.cairn.server.grpc;

import com.google.protobuf.Message;
import dev.cairn.server.error.Refusals;
import java.util.Map;
import kvproto.tikvpb.BatchCommandsRequest.Request.CmdCase;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import org.jspecify.annotations.Nullable;

/// Responds to the commands of BatchCommands that Cairn does not serve. Each gets the error field
/// of its own response type: clients retry a Region error, and a gRPC status ends the stream.
final class UnservedCommands {
  private static final Map<CmdCase, String> METHOD_NAMES =
      Map.of(CmdCase.IMPORT, "KvImport", CmdCase.GC, "KvGC");

  private UnservedCommands() {}

  /// A command that this version does not know has no response type, and gets null.
  static @Nullable Response response(CmdCase command) {
    var field = Response.getDescriptor().findFieldByNumber(command.getNumber());
    if (field == null) {
      return null;
    }
    var prototype = (Message) Response.getDefaultInstance().getField(field);
    var name = METHOD_NAMES.getOrDefault(command, field.getName());
    var refusal = Refusals.of(prototype, "Cairn does not support the command " + name);
    return Response.newBuilder().setField(field, refusal).build();
  }
}
