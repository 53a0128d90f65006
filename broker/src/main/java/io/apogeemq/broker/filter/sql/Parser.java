package io.apogeemq.broker.filter.sql;

import io.apogeemq.broker.filter.sql.Operand.Property;
import io.apogeemq.broker.filter.sql.Operand.Text;
import io.apogeemq.broker.filter.sql.Token.Kind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Builds the condition of an expression by recursive descent.
 *
 * <pre>
 * any      := all (OR all)*
 * all      := equality (AND equality)*
 * equality := order (('=' | '&lt;&gt;') order | IS [NOT] NULL)*
 * order    := signed (('&lt;' | '&lt;=' | '&gt;' | '&gt;=') signed
 *                    | [NOT] BETWEEN signed AND signed
 *                    | [NOT] IN '(' text (',' text)* ')'
 *                    | [NOT] (CONTAINS | STARTSWITH | ENDSWITH) text)*
 * signed   := ('+' | '-' | NOT) signed | '(' any ')' | name | number | text | TRUE | FALSE | NULL
 * </pre>
 *
 * As in RocketMQ, NOT binds tighter than '=': {@code NOT a = 5} means {@code (NOT a) = 5}.
 *
 * <p>Threads: confined to one.
 */
final class Parser {
    private static final int MAX_DEPTH = 100; // also limits the depth of the evaluation
    private static final int MAX_OPERATORS = 1000;
    private static final int MAX_NAMES = 100;
    private static final Pattern ZERO = Pattern.compile("[0.]+([eE].*)?");

    private final Tokenizer tokenizer;
    private final Map<String, Integer> slots = new LinkedHashMap<>(); // from 1 on
    private Token next;
    private int depth;
    private int operators;

    Parser(String expression) {
        this.tokenizer = new Tokenizer(expression);
        this.next = tokenizer.next();
    }

    /**
     * The whole expression as a condition.
     *
     * @throws SqlSyntaxException if it is invalid
     */
    Condition parse() {
        if (next.is(Kind.END)) {
            throw new SqlSyntaxException(next.index(), "there is no condition");
        }
        Token first = next;
        Condition whole = condition(any(), first);
        if (!next.is(Kind.END)) {
            throw new SqlSyntaxException(next.index(), "unexpected " + next + hint());
        }
        return whole;
    }

    /** The encoded names of the properties in the expression, by slot, from 1 on. */
    byte[][] names() {
        return slots.keySet().stream()
                .map(name -> name.getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new);
    }

    private String hint() {
        return switch (next.kind()) {
            case PLUS, MINUS -> "; there is no arithmetic";
            case NAME ->
                    next.text().equalsIgnoreCase("LIKE")
                            ? "; use STARTSWITH, ENDSWITH or CONTAINS"
                            : " after a complete condition";
            default -> " after a complete condition";
        };
    }

    private Operand any() {
        Token start = next;
        Operand first = all();
        if (!next.is(Kind.OR)) {
            return first;
        }
        List<Condition> parts = new ArrayList<>(List.of(condition(first, start)));
        while (next.is(Kind.OR)) {
            countOperator();
            start = next;
            parts.add(condition(all(), start));
        }
        return Condition.any(parts);
    }

    private Operand all() {
        Token start = next;
        Operand first = equality();
        if (!next.is(Kind.AND)) {
            return first;
        }
        List<Condition> parts = new ArrayList<>(List.of(condition(first, start)));
        while (next.is(Kind.AND)) {
            countOperator();
            start = next;
            parts.add(condition(equality(), start));
        }
        return Condition.all(parts);
    }

    private Operand equality() {
        Operand left = order();
        if (!isAtEquality()) {
            return left;
        }
        Condition first = equalityOperator(left).apply(left);
        List<Function<Operand, Condition>> more = new ArrayList<>();
        while (isAtEquality()) {
            more.add(equalityOperator(first));
        }
        return more.isEmpty() ? first : new Chain(first, more);
    }

    private boolean isAtEquality() {
        return next.is(Kind.EQUAL) || next.is(Kind.UNEQUAL) || next.is(Kind.IS);
    }

    /** Reads an operator with its right side, to be applied to a left side of this kind. */
    private Function<Operand, Condition> equalityOperator(Operand kindOfLeft) {
        Token operator = next;
        countOperator();
        if (operator.is(Kind.IS)) {
            boolean isNegated = skip(Kind.NOT);
            require(Kind.NULL, "NULL");
            return isNegated ? left -> Comparisons.isNull(left).not() : Comparisons::isNull;
        }
        Operand right = order();
        requireComparable(kindOfLeft, right, operator);
        return operator.is(Kind.EQUAL)
                ? left -> Comparisons.equal(left, right)
                : left -> Comparisons.equal(left, right).not();
    }

    private Operand order() {
        Operand left = signed();
        while (true) {
            Token operator = next;
            switch (operator.kind()) {
                case LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL -> {
                    countOperator();
                    left = ordered(left, operator, signed());
                }
                case NOT -> {
                    advance();
                    left = membership(left, true);
                }
                case BETWEEN, IN, CONTAINS, STARTSWITH, ENDSWITH -> left = membership(left, false);
                default -> {
                    return left;
                }
            }
        }
    }

    private Condition ordered(Operand left, Token operator, Operand right) {
        requireOrdered(left, operator);
        requireOrdered(right, operator);
        boolean orEqual = operator.is(Kind.LESS_OR_EQUAL) || operator.is(Kind.GREATER_OR_EQUAL);
        return operator.is(Kind.LESS) || operator.is(Kind.LESS_OR_EQUAL)
                ? Comparisons.less(left, right, orEqual)
                : Comparisons.less(right, left, orEqual);
    }

    private Condition membership(Operand left, boolean isNegated) {
        Token operator = next;
        countOperator();
        return switch (operator.kind()) {
            case BETWEEN -> between(left, operator, isNegated);
            case IN -> {
                Condition in = in(left, operator);
                yield isNegated ? in.not() : in;
            }
            case CONTAINS, STARTSWITH, ENDSWITH ->
                    Comparisons.hasPart(
                            left instanceof Condition ? left : requireProperty(left, operator),
                            partTest(operator),
                            text(),
                            !isNegated);
            default ->
                    throw new SqlSyntaxException(
                            operator.index(),
                            "unexpected "
                                    + operator
                                    + "; NOT after a value needs BETWEEN, IN, CONTAINS, STARTSWITH"
                                    + " or ENDSWITH");
        };
    }

    private Condition between(Operand value, Token operator, boolean isNegated) {
        Operand low = signed();
        require(Kind.AND, "AND");
        Operand high = signed();
        requireOrdered(value, operator);
        requireOrdered(low, operator);
        requireOrdered(high, operator);
        boolean isEmpty =
                low instanceof SqlNumber from
                        && high instanceof SqlNumber to
                        && from.compare(to) > 0;
        if (isEmpty && !isNegated) {
            throw new SqlSyntaxException(
                    operator.index(), "BETWEEN needs the lower number first; nothing can match");
        }
        Condition between =
                Condition.all(
                        List.of(
                                Comparisons.less(low, value, true),
                                Comparisons.less(value, high, true)));
        return isNegated ? between.not() : between;
    }

    private Condition in(Operand left, Token operator) {
        Property property = requireProperty(left, operator);
        require(Kind.OPEN, "'('");
        List<Text> texts = new ArrayList<>();
        do {
            texts.add(text());
        } while (skip(Kind.COMMA));
        require(Kind.CLOSE, "',' or ')'");
        return Comparisons.in(property, texts);
    }

    private static Comparisons.PartTest partTest(Token operator) {
        return operator.is(Kind.CONTAINS)
                ? PropertyValues::contains
                : operator.is(Kind.STARTSWITH)
                        ? PropertyValues::startsWith
                        : PropertyValues::endsWith;
    }

    private static Property requireProperty(Operand operand, Token operator) {
        if (operand instanceof Property property) {
            return property;
        }
        throw new SqlSyntaxException(
                operator.index(), "there must be a property before " + operator);
    }

    private Text text() {
        Token token = next;
        require(Kind.TEXT, "a text in single quotes");
        return new Text(token.text());
    }

    private Operand signed() {
        Token start = next;
        if (++depth > MAX_DEPTH) {
            throw new SqlSyntaxException(
                    start.index(), "more than " + MAX_DEPTH + " conditions within each other");
        }
        advance();
        Operand operand =
                switch (start.kind()) {
                    case PLUS -> signed();
                    case MINUS -> negated(signed(), start);
                    case NOT -> {
                        Token value = next;
                        yield condition(signed(), value).not();
                    }
                    case OPEN -> {
                        Operand inner = any();
                        require(Kind.CLOSE, "')'");
                        yield inner;
                    }
                    case NAME -> property(start);
                    case TEXT -> new Text(start.text());
                    case WHOLE_NUMBER, DECIMAL_NUMBER -> number(start);
                    case TRUE -> Condition.TRUE;
                    case FALSE -> Condition.FALSE;
                    case NULL -> Condition.NULL;
                    default ->
                            throw new SqlSyntaxException(
                                    start.index(),
                                    "expected a property or value, but found " + start);
                };
        depth--;
        return operand;
    }

    /** As in RocketMQ, the negative of a property or text is NULL. */
    private static Operand negated(Operand operand, Token sign) {
        if (operand instanceof SqlNumber number) {
            return number.negated();
        }
        if (operand instanceof Condition) {
            throw new SqlSyntaxException(sign.index(), "a condition can't be negative; use NOT");
        }
        return new Property(PropertyValues.ABSENT);
    }

    private Property property(Token name) {
        int slot = slots.computeIfAbsent(name.text(), any -> slots.size() + 1);
        if (slot > MAX_NAMES) {
            throw new SqlSyntaxException(
                    name.index(), "more than " + MAX_NAMES + " different properties");
        }
        return new Property(slot);
    }

    private static SqlNumber number(Token literal) {
        if (literal.text().length() > SqlNumber.MAX_LENGTH) {
            throw new SqlSyntaxException(
                    literal.index(),
                    "the number has more than " + SqlNumber.MAX_LENGTH + " characters");
        }
        SqlNumber number = SqlNumber.of(literal.text());
        if (literal.is(Kind.WHOLE_NUMBER) && !number.isWhole()) {
            throw new SqlSyntaxException(
                    literal.index(),
                    literal + " is too large; the largest whole number is " + Long.MAX_VALUE);
        }
        boolean isTooSmall = number.value() == 0 && !ZERO.matcher(literal.text()).matches();
        if (literal.is(Kind.DECIMAL_NUMBER) && (isTooSmall || Double.isInfinite(number.value()))) {
            throw new SqlSyntaxException(
                    literal.index(), literal + " is outside the range of decimal numbers");
        }
        return number;
    }

    /** The operand where a condition is needed. As in RocketMQ, a property alone is false. */
    private static Condition condition(Operand operand, Token start) {
        if (operand instanceof Condition condition) {
            return condition;
        }
        if (operand instanceof Property property) {
            int slot = property.slot();
            return message -> message.has(slot) ? Truth.FALSE : Truth.UNKNOWN;
        }
        throw new SqlSyntaxException(
                start.index(), "expected a condition, but found a number or text alone");
    }

    private static void requireComparable(Operand left, Operand right, Token operator) {
        if (left == Condition.NULL || right == Condition.NULL) {
            throw new SqlSyntaxException(
                    operator.index(), "NULL can't be compared; use IS NULL or IS NOT NULL");
        }
        boolean isMixed =
                Comparisons.isBoolean(left) && isLiteral(right)
                        || isLiteral(left) && Comparisons.isBoolean(right);
        if (isMixed) {
            throw new SqlSyntaxException(
                    operator.index(), "TRUE and FALSE can't be compared with a number or text");
        }
    }

    private static boolean isLiteral(Operand operand) {
        return operand instanceof SqlNumber || operand instanceof Text;
    }

    private static void requireOrdered(Operand operand, Token operator) {
        if (!(operand instanceof SqlNumber || operand instanceof Property)) {
            throw new SqlSyntaxException(
                    operator.index(),
                    operator
                            + " compares numbers and properties, but one side is a "
                            + (operand instanceof Text ? "text" : "condition"));
        }
    }

    /** Goes on to the next token, behind an operator. */
    private void countOperator() {
        if (++operators > MAX_OPERATORS) {
            throw new SqlSyntaxException(
                    next.index(),
                    "more than " + MAX_OPERATORS + " operators; use IN for long lists");
        }
        advance();
    }

    private void advance() {
        next = tokenizer.next();
    }

    private boolean skip(Kind kind) {
        boolean isNext = next.is(kind);
        if (isNext) {
            advance();
        }
        return isNext;
    }

    private void require(Kind kind, String description) {
        if (!skip(kind)) {
            throw new SqlSyntaxException(
                    next.index(), "expected " + description + ", but found " + next);
        }
    }
}
