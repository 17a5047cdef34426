package dev.cairn.coprocessor.function.json;

import static dev.cairn.coprocessor.type.EvalType.JSON;
import static dev.cairn.coprocessor.type.EvalType.STRING;

import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Constant;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.json.JsonEditor;
import dev.cairn.coprocessor.json.JsonEditor.Mode;
import dev.cairn.coprocessor.json.JsonErrors;
import dev.cairn.coprocessor.json.JsonMemory;
import dev.cairn.coprocessor.json.JsonMerger;
import dev.cairn.coprocessor.json.JsonPath;
import dev.cairn.coprocessor.json.JsonValue;
import dev.cairn.coprocessor.json.JsonValues;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import kvproto.tipb.ScalarFuncSig;

/// The functions that build JSON documents, from values or by changing other documents.
final class JsonConstructors {
  private static final int ANY = Integer.MAX_VALUE;

  private JsonConstructors() {}

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.JsonArraySig, JsonConstructors::array);
    table.add(ScalarFuncSig.JsonObjectSig, JsonConstructors::object);
    table.add(ScalarFuncSig.JsonSetSig, call -> write(call, Mode.SET));
    table.add(ScalarFuncSig.JsonInsertSig, call -> write(call, Mode.INSERT));
    table.add(ScalarFuncSig.JsonReplaceSig, call -> write(call, Mode.REPLACE));
    table.add(ScalarFuncSig.JsonArrayAppendSig, JsonConstructors::append);
    table.add(ScalarFuncSig.JsonRemoveSig, JsonConstructors::remove);
    table.add(ScalarFuncSig.JsonMergeSig, JsonConstructors::merge);
    table.add(ScalarFuncSig.JsonMergePatchSig, JsonConstructors::mergePatch);
  }

  private static Expression array(Call call) {
    return call.expect(JSON, 0, ANY, _ -> JSON)
        .withNulls(row -> set(row, JsonValues.checkDepth(JsonValues.ofArray(values(row, 0, 1)))));
  }

  private static Expression object(Call call) {
    checkPairs(call, 0);
    var checked = call.expect(JSON, 0, ANY, i -> i % 2 == 0 ? STRING : JSON);
    for (int i = 0; i < call.arguments().size(); i += 2) {
      checked = checked.checkingEarly(i, row -> checkKey(row, 0));
    }
    return checked.withNulls(row -> {
      var members = JsonValue.noMembers();
      for (int i = 0; i < row.count(); i += 2) {
        checkKey(row, i);
        members.put(row.bytes(i), value(row, i + 1));
      }
      set(row, JsonValues.checkDepth(JsonValues.ofObject(members)));
    });
  }

  private static boolean checkKey(Row row, int argument) {
    if (row.isNull(argument)) {
      throw JsonErrors.nullKey();
    }
    return true;
  }

  private static Expression write(Call call, Mode mode) {
    var paths = new PathArguments(call);
    return withPathsFirst(expectPathsAndValues(call))
        .withLaterNulls(row -> {
          expectEdit(call, row);
          var all = paths.all(row, 2);
          if (all != null) {
            set(row, JsonEditor.write(value(row, 0), mode, all, values(row, 2, 2)));
          }
        });
  }

  /// Row by row, TiDB parses the paths before it evaluates a value. Only constant ones are checked
  /// here, since they are evaluated again later.
  private static Call withPathsFirst(Call call) {
    var paths =
        IntStream.iterate(1, i -> i < call.arguments().size(), i -> i + 2)
            .mapToObj(call::argument)
            .takeWhile(Constant.class::isInstance)
            .map(path -> ((Constant) path).value())
            .toList();
    return call.checkingEarly(
        0,
        row -> {
          for (var path : paths) {
            if (row.isNull(0) || path.isNull(0)) {
              return false;
            }
            var _ = JsonPath.parse(path.getBytes(0));
          }
          return true;
        });
  }

  private static Expression append(Call call) {
    var paths = new PathArguments(call);
    return expectPathsAndValues(call)
        .withLaterNulls(row -> {
          expectEdit(call, row);
          var document = value(row, 0);
          for (int i = 1; i < row.count(); i += 2) {
            if (row.isNull(0) || row.isNull(i)) {
              return;
            }
            document = JsonEditor.append(document, paths.get(row, i), value(row, i + 1));
          }
          set(row, document);
        });
  }

  private static Expression remove(Call call) {
    var paths = new PathArguments(call);
    return call.expect(JSON, 2, ANY, i -> i == 0 ? JSON : STRING)
        .withNulls(row -> {
          expectEdit(call, row);
          var all = paths.all(row, 1);
          if (all != null) {
            var document = value(row, 0);
            for (var path : all) {
              document = JsonEditor.remove(document, path);
            }
            set(row, document);
          }
        });
  }

  private static Expression merge(Call call) {
    var deprecation =
        new SqlException(1681, "JSON_MERGE is deprecated and will be removed in a future release.");
    return call.expect(JSON, 2, ANY, _ -> JSON)
        .eager(row -> {
          expectEdit(call, row);
          set(row, JsonMerger.merge(values(row, 0, 1)));
          call.context().warn(deprecation);
        });
  }

  /// A NULL argument makes the result unknown until a patch that is not an object replaces it.
  private static Expression mergePatch(Call call) {
    return call.expect(JSON, 2, ANY, _ -> JSON)
        .withNulls(row -> {
          expectEdit(call, row);
          var result = value(row, 0);
          boolean isKnown = !row.isNull(0);
          for (int i = 1; i < row.count(); i++) {
            var patch = value(row, i);
            isKnown = !row.isNull(i) && (isKnown || !patch.isObject());
            result = JsonMerger.patch(result, patch);
          }
          if (isKnown) {
            set(row, result);
          }
        });
  }

  private static void expectEdit(Call call, Row row) {
    long bytes = 0;
    for (int i = 0; i < row.count(); i++) {
      if (call.argumentType(i).evalType() == JSON && !row.isNull(i)) {
        bytes += JsonMemory.toEdit(value(row, i));
      }
    }
    call.context().memory().countTemporary(bytes);
  }

  private static Call expectPathsAndValues(Call call) {
    checkPairs(call, 1);
    return call.expect(JSON, 3, ANY, i -> i % 2 == 0 ? JSON : STRING);
  }

  private static void checkPairs(Call call, int first) {
    int count = call.arguments().size();
    if (count % 2 != first) {
      throw RequestException.malformed(
          "function %s cannot take %d arguments".formatted(call.signature(), count));
    }
  }

  private static List<JsonValue> values(Row row, int first, int step) {
    var values = new ArrayList<JsonValue>();
    for (int i = first; i < row.count(); i += step) {
      values.add(value(row, i));
    }
    return values;
  }

  /// SQL's NULL becomes JSON's `null`.
  private static JsonValue value(Row row, int argument) {
    return row.isNull(argument) ? JsonValues.ofNull() : JsonValue.of(row.bytes(argument));
  }

  private static void set(Row row, JsonValue result) {
    row.setBytes(result.toDocument());
  }
}
