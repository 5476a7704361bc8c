package comparison;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Lob;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Table;
import jakarta.persistence.UniqueConstraint;
import jakarta.persistence.Version;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.UUID;
import org.hibernate.annotations.CurrentTimestamp;
import org.hibernate.annotations.Formula;

/** An entity with each basic type, and the entities for the other ID strategies. */
@Entity
@Table(uniqueConstraints = @UniqueConstraint(columnNames = {"hall", "seat"}))
class Item {
    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    Long id;

    @Version
    int version;

    @Column(unique = true, nullable = false, length = 20)
    String name;

    @ManyToOne
    Auto owner;

    @Enumerated(EnumType.STRING)
    DayOfWeek named = DayOfWeek.FRIDAY;

    @Lob
    String story = "long\n".repeat(3);

    @CurrentTimestamp
    Instant touched;

    @CurrentTimestamp
    LocalDateTime touchedHere;

    @Formula("price * 2")
    BigDecimal doubled;

    Month numbered = Month.MAY;
    int hall = 1;
    int seat;
    boolean sold;
    byte tiny = Byte.MIN_VALUE;
    short small = Short.MAX_VALUE;
    long large = Long.MAX_VALUE;
    float single = 0.1f;
    double precise = Math.PI;
    char letter = 'ß';
    byte[] bytes = {0, -1};
    BigDecimal price;
    BigInteger whole = BigInteger.TEN.pow(18);
    UUID uuid = new UUID(-1, 2);
    LocalDate born;
    LocalTime opens;
    LocalDateTime starts;
    Instant expires;
    Instant closed;
    OffsetDateTime shifted;
    OffsetTime shiftedTime = OffsetTime.parse("10:15:30+02:00");
    ZonedDateTime zoned;
    Date legacy;
    Calendar calendar;
    Duration lasts = Duration.ofMinutes(90);
    Period period = Period.ofDays(3);
    Year built = Year.of(1999);
    YearMonth due = YearMonth.of(2020, 2);
    MonthDay feast = MonthDay.of(2, 29);
    ZoneId zone = ZoneId.of("Asia/Tokyo");
    ZoneOffset shift = ZoneOffset.ofHours(-3);

    Item() {}

    Item(String name, int seat, String price, LocalDateTime at) {
        this.name = name;
        this.seat = seat;
        this.price = new BigDecimal(price);
        sold = seat % 2 == 0;
        born = at.toLocalDate();
        opens = at.toLocalTime().withNano(0);
        starts = at;
        zoned = at.atZone(ZoneId.systemDefault());
        expires = zoned.toInstant();
        shifted = zoned.toOffsetDateTime();
        legacy = Date.from(expires);
        calendar = GregorianCalendar.from(zoned);
    }

    @Entity(name = "Auto")
    static class Auto {
        @Id
        @GeneratedValue
        Long id;
    }

    @Entity(name = "Sequenced")
    static class Sequenced {
        @Id
        @GeneratedValue(strategy = GenerationType.SEQUENCE)
        Integer id;
    }

    @Entity(name = "Tabled")
    static class Tabled {
        @Id
        @GeneratedValue(strategy = GenerationType.TABLE)
        Long id;
    }

    @Entity(name = "Drawn")
    static class Drawn {
        @Id
        @GeneratedValue(strategy = GenerationType.UUID)
        UUID id;
    }
}
