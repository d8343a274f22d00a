package dev.synod.cli.command;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Points in time as users write them. They need an offset, because a guessed zone could mean another day. */
public final class Times implements ITypeConverter<Instant> {
    @Override
    public Instant convert(String text) {
        try {
            return OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException e) {
            var invalid = new TypeConversionException("""
                    '%s' is not a time with an offset; allowed: forms such as 2027-01-04T03:00:00Z and \
                    2027-01-04T04:00+01:00""".formatted(text));
            invalid.initCause(e);
            throw invalid;
        }
    }
}
