package dev.cairn.coprocessor.function.json;

import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.json.JsonPath;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses the paths of one call. A constant is parsed once, when the first row needs it, since an
/// invalid path is an error only then.
final class PathArguments {
  private final Call call;
  private final @Nullable JsonPath[] constants;

  PathArguments(Call call) {
    this.call = call;
    this.constants = new @Nullable JsonPath[call.arguments().size()];
  }

  /// The path in an argument that is not NULL.
  JsonPath get(Row row, int argument) {
    var path = constants[argument];
    if (path == null) {
      path = JsonPath.parse(row.bytes(argument));
      if (call.argument(argument).isConstant()) {
        constants[argument] = path;
      }
    }
    return path;
  }

  /// The paths in every `step`th argument after the document, or null if the document or a path is
  /// NULL.
  @Nullable List<JsonPath> all(Row row, int step) {
    if (row.isNull(0)) {
      return null;
    }
    var paths = new ArrayList<JsonPath>(row.count() / step);
    for (int i = 1; i < row.count(); i += step) {
      if (row.isNull(i)) {
        return null;
      }
      paths.add(get(row, i));
    }
    return paths;
  }
}
