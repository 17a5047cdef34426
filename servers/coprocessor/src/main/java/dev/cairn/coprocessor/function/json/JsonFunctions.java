package dev.cairn.coprocessor.function.json;

import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.JSON;
import static dev.cairn.coprocessor.type.EvalType.STRING;

import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.json.JsonErrors;
import dev.cairn.coprocessor.json.JsonOrder;
import dev.cairn.coprocessor.json.JsonPath;
import dev.cairn.coprocessor.json.JsonScanner;
import dev.cairn.coprocessor.json.JsonStrings;
import dev.cairn.coprocessor.json.JsonValue;
import java.nio.charset.StandardCharsets;
import kvproto.tipb.ScalarFuncSig;
import org.jspecify.annotations.Nullable;

/// The functions that read JSON documents.
public final class JsonFunctions {
  private JsonFunctions() {}

  /// Registers all functions of this package.
  public static void register(FunctionTable table) {
    table.add(ScalarFuncSig.JsonTypeSig, JsonFunctions::type);
    table.add(ScalarFuncSig.JsonExtractSig, JsonFunctions::extract);
    table.add(ScalarFuncSig.JsonUnquoteSig, JsonFunctions::unquote);
    table.add(ScalarFuncSig.JsonLengthSig, JsonFunctions::length);
    table.add(ScalarFuncSig.JsonContainsSig, JsonFunctions::contains);
    table.add(ScalarFuncSig.JsonMemberOfSig, JsonFunctions::memberOf);
    table.add(ScalarFuncSig.JsonValidJsonSig, JsonFunctions::validJson);
    table.add(ScalarFuncSig.JsonValidStringSig, JsonFunctions::validString);
    table.add(ScalarFuncSig.JsonValidOthersSig, JsonFunctions::validOther);
    JsonConstructors.register(table);
    JsonCasts.register(table);
  }

  private static Expression type(Call call) {
    return call.expect(STRING, JSON)
        .strict(row -> row.setBytes(json(row, 0).typeName().getBytes(StandardCharsets.US_ASCII)));
  }

  private static Expression extract(Call call) {
    var paths = new PathArguments(call);
    return call.expect(JSON, 2, Integer.MAX_VALUE, i -> i == 0 ? JSON : STRING)
        .withNulls(row -> {
          var all = paths.all(row, 1);
          var found = all == null ? null : JsonPath.extract(json(row, 0), all, row::expectBytes);
          if (found != null) {
            row.setBytes(found.toDocument());
          }
        });
  }

  private static Expression unquote(Call call) {
    return call.expect(STRING, STRING)
        .strict(row -> {
          var text = row.bytes(0);
          if (JsonStrings.isQuoted(text) && !JsonScanner.isValid(text)) {
            throw JsonErrors.invalidSyntax();
          }
          row.setBytes(JsonStrings.unquote(text));
        });
  }

  private static Expression length(Call call) {
    var paths = new PathArguments(call);
    return call.expect(INT, 1, 2, i -> i == 0 ? JSON : STRING)
        .eager(row -> {
          var value = atOptionalPath(row, paths, 1);
          if (value != null) {
            row.setInteger(value.isContainer() ? value.count() : 1);
          }
        });
  }

  private static Expression contains(Call call) {
    var paths = new PathArguments(call);
    return call.expect(INT, 2, 3, i -> i < 2 ? JSON : STRING)
        .eager(row -> {
          var target = atOptionalPath(row, paths, 2);
          if (target != null) {
            row.setBoolean(JsonOrder.contains(target, json(row, 1)));
          }
        });
  }

  private static Expression memberOf(Call call) {
    return call.expect(INT, JSON, JSON)
        .eager(row -> row.setBoolean(isMember(json(row, 0), json(row, 1))));
  }

  private static boolean isMember(JsonValue value, JsonValue array) {
    if (!array.isArray()) {
      return JsonOrder.compare(array, value) == 0;
    }
    for (int i = 0; i < array.count(); i++) {
      if (JsonOrder.compare(array.child(i), value) == 0) {
        return true;
      }
    }
    return false;
  }

  private static Expression validJson(Call call) {
    return call.expect(INT, JSON).strict(row -> row.setBoolean(true));
  }

  private static Expression validString(Call call) {
    return call.expect(INT, STRING)
        .strict(row -> row.setBoolean(JsonScanner.isValid(row.bytes(0))));
  }

  private static Expression validOther(Call call) {
    return call.expect(INT, 1, 1, i -> call.argumentType(i).evalType())
        .strict(row -> row.setBoolean(false));
  }

  /// The first argument, or its part at the path in `argument` if the call has one.
  private static @Nullable JsonValue atOptionalPath(Row row, PathArguments paths, int argument) {
    var document = json(row, 0);
    return argument < row.count() ? paths.get(row, argument).extractSingle(document) : document;
  }

  private static JsonValue json(Row row, int argument) {
    return JsonValue.of(row.bytes(argument));
  }
}
