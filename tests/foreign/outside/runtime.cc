// What libraries in C++ take for granted beyond their classes. Linked into the guest.
#include <chrono>
#include <iomanip>
#include <memory>
#include <mutex>
#include <random>
#include <sstream>
#include <stdexcept>
#include <unordered_map>
#include <vector>

#include "protocols/foreign/foreign.h"

#define ALWAYS(fact) ORDEAL_ASSERT(env_current(), fact)

static std::unordered_map<std::string, int> votes = {{"n1", 1}, {"n2", 2}};
static thread_local int counted = 3;
static std::once_flag once;

static void reads_and_writes()
{
	std::istringstream in("17 0.5 yes");
	std::ostringstream out;
	std::string word;
	double real;
	int number;

	in >> number >> real >> word;
	out << std::setw(4) << number << ' ' << std::setprecision(3) << real * 3.14159 << ' '
	    << std::hex << 255 << ' ' << word;
	ALWAYS(out.str() == "  17 1.57 ff yes");
	ALWAYS(std::stoi("42") == 42 && std::to_string(2.5) == "2.500000");
}

static void throws_and_catches()
{
	bool caught = false;

	try {
		votes.at("n3");
	} catch (const std::out_of_range &) {
		caught = true;
	}
	ALWAYS(caught && votes.at("n2") == 2);
}

struct alignas(64) Line { // of a cache, as who shares memory between threads has it
	int number;
};

static void lies_on_lines()
{
	std::vector<Line> lines(3);
	auto line = std::make_unique<Line>(Line{7});

	lines.push_back(*line);
	ALWAYS(reinterpret_cast<uintptr_t>(line.get()) % 64 == 0);
	ALWAYS(reinterpret_cast<uintptr_t>(&lines[3]) % 64 == 0 && lines[3].number == 7);
}

extern "C" void takes_its_runtime_for_granted();
void takes_its_runtime_for_granted()
{
	nanoseconds now = std::chrono::steady_clock::now().time_since_epoch().count();
	std::random_device chance;
	std::mt19937 numbers(chance());
	std::mutex mutex;
	std::lock_guard<std::mutex> lock(mutex);

	std::call_once(once, [] { counted++; });
	std::call_once(once, [] { counted++; });
	ALWAYS(counted == 4 && now == env_now(env_current()));
	ALWAYS(std::uniform_int_distribution<>(1, 6)(numbers) <= 6);
	reads_and_writes();
	throws_and_catches();
	lies_on_lines();
}

extern "C" void throws();
void throws()
{
	throw std::logic_error("two leaders in one term");
}
