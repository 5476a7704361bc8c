package io.quorlite.faults.workload;

import io.quorlite.faults.history.ListStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A generator of random transactions for the list-append workload. It switches to new lists periodically, to keep them
 * short. Thread-safe.
 */
final class Lists {
    private static final int LISTS = 6;
    private static final int STEPS_MAX = 4;
    private static final int ELEMENTS_PER_GENERATION = 300;

    private final Load.Unique unique = new Load.Unique();

    /** Returns the steps of a random transaction. Appended elements are unique within the run. */
    List<ListStep> steps(Random random) {
        long generation = unique.next() / ELEMENTS_PER_GENERATION;
        List<ListStep> steps = new ArrayList<>();
        int count = 1 + random.nextInt(STEPS_MAX);
        for (int i = 0; i < count; i++) {
            String list = name(generation, random.nextInt(LISTS));
            steps.add(random.nextBoolean() ? ListStep.append(list, unique.next()) : ListStep.read(list));
        }
        return steps;
    }

    /** Returns transaction steps that read every list that the workload may have created. */
    List<ListStep> everything() {
        List<ListStep> steps = new ArrayList<>();
        long newest = unique.next() / ELEMENTS_PER_GENERATION;
        for (long generation = 0; generation <= newest; generation++) {
            for (int i = 0; i < LISTS; i++) {
                steps.add(ListStep.read(name(generation, i)));
            }
        }
        return steps;
    }

    private static String name(long generation, int number) {
        return "list/" + generation + "-" + number;
    }

    static List<Long> elements(String text) {
        List<Long> elements = new ArrayList<>();
        for (String element : text.split(" ")) {
            elements.add(Long.valueOf(element));
        }
        return elements;
    }

    static String text(List<Long> elements) {
        return String.join(" ", elements.stream().map(String::valueOf).toList());
    }
}
