package dev.cairn.coprocessor.function.regexp;

import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.STRING;

import com.google.re2j.Pattern;
import dev.cairn.coprocessor.collation.Collation;
import dev.cairn.coprocessor.collation.Utf8;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.expression.ScalarFunction;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import java.util.Arrays;
import kvproto.tipb.ScalarFuncSig;

/// REGEXP, REGEXP_LIKE, REGEXP_SUBSTR, REGEXP_INSTR and REGEXP_REPLACE. Each takes the text, the
/// pattern, further arguments, and last the optional match type.
public final class RegexpFunctions {
  private static final int TEXT = 0;
  private static final int PATTERN = 1;
  private static final byte[] NO_MATCH_TYPE = {};

  private RegexpFunctions() {}

  private interface Body {
    void apply(Row row, Pattern pattern);
  }

  public static void register(FunctionTable table) {
    ScalarFunction like = call -> compile(call, INT, 2, 2, RegexpFunctions::like);
    table.add("regexp", ScalarFuncSig.RegexpSig, like);
    table.add("regexp", ScalarFuncSig.RegexpUTF8Sig, like);
    table.add("regexp_like", ScalarFuncSig.RegexpLikeSig, like);
    table.add(
        "regexp_substr",
        ScalarFuncSig.RegexpSubstrSig,
        call -> compile(call, STRING, 2, 4, RegexpFunctions::substring));
    table.add(
        "regexp_instr",
        ScalarFuncSig.RegexpInStrSig,
        call -> compile(call, INT, 2, 5, RegexpFunctions::position));
    table.add(
        "regexp_replace",
        ScalarFuncSig.RegexpReplaceSig,
        call -> compile(call, STRING, 3, 5, RegexpFunctions::replace));
  }

  /// @param required the number of strings that come first; integers follow up to the match type
  /// @param matchType the position of the match type
  private static Expression compile(
      Call call, EvalType result, int required, int matchType, Body body) {
    if (call.type().collation() == SqlType.BINARY_COLLATION) {
      throw RequestException.unsupported("a regular expression in the collation binary");
    }
    var patterns = new PatternCache(Collation.ignoresCase(call.type()));
    return call.expect(
            result, required, matchType + 1, i -> i < required || i == matchType ? STRING : INT)
        .eager(row -> {
          var letters = row.count() > matchType ? row.bytes(matchType) : NO_MATCH_TYPE;
          try {
            body.apply(row, patterns.get(row.bytes(PATTERN), letters));
          } catch (StackOverflowError _) {
            // RE2/J recurses once for each optional element in a sequence of them.
            throw RegexpErrors.tooComplex("it has too many optional elements in a row");
          }
        });
  }

  private static void like(Row row, Pattern pattern) {
    row.setBoolean(new Search(pattern, row.bytes(TEXT), 0).advance(1));
  }

  /// The further arguments are the position and the occurrence.
  private static void substring(Row row, Pattern pattern) {
    var search = search(row, pattern, optional(row, 2, 1));
    if (search.advance(Math.max(1, optional(row, 3, 1)))) {
      row.setBytes(Arrays.copyOfRange(row.bytes(TEXT), search.start(0), search.end(0)));
    }
  }

  /// The further arguments are the position, the occurrence, and 1 to get the end of the match.
  private static void position(Row row, Pattern pattern) {
    long position = optional(row, 2, 1);
    var search = search(row, pattern, position);
    long returnOption = optional(row, 4, 0);
    if (returnOption != 0 && returnOption != 1) {
      throw RegexpErrors.of("Incorrect arguments to regexp_instr: return_option must be 1 or 0");
    }
    boolean found = search.advance(Math.max(1, optional(row, 3, 1)));
    row.setInteger(found ? position + search.charactersBefore(returnOption == 1) : 0);
  }

  /// The further arguments are the replacement, the position, and the occurrence or 0 for all.
  private static void replace(Row row, Pattern pattern) {
    var search = search(row, pattern, optional(row, 3, 1));
    var replacement = new Replacement(row, row.bytes(TEXT), row.bytes(2));
    long occurrence = optional(row, 4, 0);
    if (occurrence == 0) {
      while (search.advance(1)) {
        replacement.replace(search);
      }
    } else if (search.advance(Math.max(1, occurrence))) {
      replacement.replace(search);
    }
    row.setBytes(replacement.finish());
  }

  /// @param position a character of the text, counted from 1, or 1 for an empty text
  private static Search search(Row row, Pattern pattern, long position) {
    var text = row.bytes(TEXT);
    if (position != 1 && (position < 1 || position > Utf8.count(text))) {
      throw RegexpErrors.of("Index out of bounds in regular expression search");
    }
    return new Search(pattern, text, Utf8.skip(text, 0, position - 1));
  }

  private static long optional(Row row, int argument, long absent) {
    return argument < row.count() ? row.integer(argument) : absent;
  }
}
