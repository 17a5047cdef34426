package dev.cairn.coprocessor.function.regexp;

import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.STRING;

import com.google.re2j.Pattern;
import dev.cairn.coprocessor.collation.Collation;
import dev.cairn.coprocessor.collation.Utf8;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Constant;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.expression.RowFunction;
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
    void apply(Row row, Pattern pattern, EvalContext context);
  }

  public static void register(FunctionTable table) {
    ScalarFunction like = call -> compile(call, INT, 2, 2, RegexpFunctions::like);
    table.add(ScalarFuncSig.RegexpSig, like);
    table.add(ScalarFuncSig.RegexpUTF8Sig, like);
    table.add(ScalarFuncSig.RegexpLikeSig, like);
    table.add(
        ScalarFuncSig.RegexpSubstrSig,
        call -> compile(call, STRING, 2, 4, RegexpFunctions::substring));
    table.add(
        ScalarFuncSig.RegexpInStrSig,
        call -> compile(call, INT, 2, 5, (row, pattern, _) -> position(row, pattern, call)));
    table.add(
        ScalarFuncSig.RegexpReplaceSig,
        call -> compile(call, STRING, 3, 5, RegexpFunctions::replace));
  }

  /// @param required the number of strings that come first; integers follow up to the match type
  /// @param matchType the position of the match type
  private static Expression compile(
      Call call, EvalType result, int required, int matchType, Body body) {
    var checked =
        call.expect(
            result, required, matchType + 1, i -> i < required || i == matchType ? STRING : INT);
    var patterns = new PatternCache(ignoresCase(checked, required), call.context().memory());
    RowFunction function =
        row -> {
          if (isNullAt(row, PATTERN) || isNullAt(row, matchType)) {
            return;
          }
          try {
            var pattern =
                patterns.get(
                    row.bytes(PATTERN),
                    row.count() > matchType ? row.bytes(matchType) : NO_MATCH_TYPE);
            if (!hasNull(row)) {
              body.apply(row, pattern, call.context());
            }
          } catch (StackOverflowError _) {
            // RE2/J recurses once for each optional element in a sequence of them.
            throw RegexpErrors.tooComplex("it has too many optional elements in a row");
          }
        };
    return alwaysChecksPattern(checked, matchType)
        ? checked.withNulls(function)
        : checked.eager(function);
  }

  /// TiDB pushes down no binary match, but a call that replaces a `CASE` has that one's result
  /// type. The first `strings` arguments then tell the collation, if they agree.
  private static boolean ignoresCase(Call call, int strings) {
    if (call.type().collation() != SqlType.BINARY_COLLATION) {
      return Collation.ignoresCase(call.type());
    }
    var types = call.arguments().stream().limit(strings).map(Expression::type).toList();
    if (types.stream().anyMatch(type -> type.collation() == SqlType.BINARY_COLLATION)
        || types.stream().map(Collation::ignoresCase).distinct().count() > 1) {
      throw RequestException.unsupported("a regular expression in the collation binary");
    }
    return Collation.ignoresCase(types.getFirst());
  }

  /// TiDB refuses an invalid constant pattern also in rows with a NULL, unless that is a constant.
  private static boolean alwaysChecksPattern(Call call, int matchType) {
    return !call.rowByRow()
        && call.argument(PATTERN).isConstant()
        && (call.arguments().size() <= matchType || call.argument(matchType).isConstant())
        && call.arguments().stream()
            .noneMatch(
                argument -> argument instanceof Constant constant && constant.value().isNull(0));
  }

  private static boolean isNullAt(Row row, int argument) {
    return argument < row.count() && row.isNull(argument);
  }

  private static boolean hasNull(Row row) {
    for (int i = 0; i < row.count(); i++) {
      if (row.isNull(i)) {
        return true;
      }
    }
    return false;
  }

  private static void like(Row row, Pattern pattern, EvalContext context) {
    row.setBoolean(new Search(pattern, row.bytes(TEXT), 0, context).advance(1));
  }

  /// The further arguments are the position and the occurrence.
  private static void substring(Row row, Pattern pattern, EvalContext context) {
    var search = search(row, pattern, context, optional(row, 2, 1));
    if (search.advance(Math.max(1, optional(row, 3, 1)))) {
      row.setBytes(Arrays.copyOfRange(row.bytes(TEXT), search.start(0), search.end(0)));
    }
  }

  /// The further arguments are the position, the occurrence, and 1 to get the end of the match.
  private static void position(Row row, Pattern pattern, Call call) {
    if (row.bytes(TEXT).length == 0 && !call.rowByRow()) {
      // Only TiDB's vectorized code for this function refuses every position in an empty text.
      throw outOfBounds();
    }
    long position = optional(row, 2, 1);
    var search =
        search(
            row,
            pattern,
            call.context(),
            row.bytes(TEXT).length == 0 ? Math.min(position, 1) : position);
    long returnOption = optional(row, 4, 0);
    if (returnOption != 0 && returnOption != 1) {
      throw RegexpErrors.of("Incorrect arguments to regexp_instr: return_option must be 1 or 0");
    }
    boolean found = search.advance(Math.max(1, optional(row, 3, 1)));
    row.setInteger(found ? position + search.charactersBefore(returnOption == 1) : 0);
  }

  /// The further arguments are the replacement, the position, and the occurrence or 0 for all.
  private static void replace(Row row, Pattern pattern, EvalContext context) {
    var search = search(row, pattern, context, optional(row, 3, 1));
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
  private static Search search(Row row, Pattern pattern, EvalContext context, long position) {
    var text = row.bytes(TEXT);
    if (position != 1 && (position < 1 || position > Utf8.count(text))) {
      throw outOfBounds();
    }
    int offset = 0;
    for (long skipped = 1; skipped < position; skipped++) {
      // TiDB takes the width from the first byte alone, which matters for invalid UTF-8.
      offset += Math.max(1, Integer.numberOfLeadingZeros(~text[offset] & 0xFF) - 24);
      if (offset > text.length || (offset == text.length && skipped + 1 < position)) {
        throw outOfBounds();
      }
    }
    return new Search(pattern, text, offset, context);
  }

  private static SqlException outOfBounds() {
    return RegexpErrors.of("Index out of bounds in regular expression search");
  }

  private static long optional(Row row, int argument, long absent) {
    return argument < row.count() ? row.integer(argument) : absent;
  }
}
